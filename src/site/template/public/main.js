export default {
  // Blocks without a language are commands or output. Guessing one colours random words.
  configureHljs: hljs => hljs.configure({ languages: ["plaintext"] }),
};
