using Xunit.v3;

// Many classes wait for sockets and disks, so more of them run at once than the machine has cores.
[assembly: Parallelization(MaxThreads = 4)]
