// Sends requests that a library from npm has signed, and prints each answer. The arguments are the address and the seed of a node's key in hex.
import { createHash, createPrivateKey, createPublicKey, randomUUID } from "node:crypto";
import library from "http-message-signatures";

const [url, seed] = process.argv.slice(2);
const privateKey = createPrivateKey({ key: Buffer.from(`302e020100300506032b657004220420${seed}`, "hex"), format: "der", type: "pkcs8" });
const keyid = createPublicKey(privateKey).export({ format: "der", type: "spki" }).subarray(-32).toString("base64");

function sign(body, target, digest) {
  const hash = createHash(digest.replace("-", "")).update(body).digest("base64");
  return library.httpbis.signMessage(
    {
      key: library.createSigner(privateKey, "ed25519", keyid),
      fields: ["@method", ...target, "content-type", "content-digest"],
      params: ["keyid", "alg", "created", "expires", "nonce"],
      paramValues: { nonce: randomUUID() },
    },
    { method: "POST", url, headers: { "content-type": "text/plain", "content-digest": `${digest}=:${hash}:` } });
}

async function send({ method, headers }, body) {
  const answer = await fetch(url, { method, headers, body });
  console.log(answer.ok ? await answer.text() : (await answer.json()).code);
}

const first = await sign("one", ["@authority", "@path", "@query"], "sha-256");
await send(first, "altered");
await send(first, "one");
await send(first, "one");
await send(await sign("two", ["@target-uri"], "sha-512"), "two");
