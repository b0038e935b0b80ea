using Xunit.v3;

// Most classes wait for elections and time limits, so more of them run at once than the machine has cores.
[assembly: Parallelization(MaxThreads = 6)]
