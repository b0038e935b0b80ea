using Membership.Client;

namespace Membership.Registry.Tests.Machines;

/// <summary>An agent that can crash before or after any request. The next run starts from a copy of its folder at that moment.</summary>
internal sealed class CrashingMachine : IAsyncDisposable
{
    // A file that can be renamed comes before its new name, so the copy is a state that the folder has had.
    private static readonly string[] Files = ["node.key.next", "node.leaving", "node.key", "node.key.former", "node.left", "node.state"];

    private readonly TestFolder _folders = new();
    private readonly Func<MachineClientOptions> _options;
    private readonly HttpMessageHandler _path;
    private readonly Action<MachineClient> _started;
    private Run _run;
    private int _runs;

    /// <param name="options">Returns the options of a run.</param>
    /// <param name="path">The network.</param>
    /// <param name="started">What the agent does at each start.</param>
    public CrashingMachine(Func<MachineClientOptions> options, HttpMessageHandler path, Action<MachineClient> started)
    {
        (_options, _path, _started) = (options, path, started);
        _run = new(this, _folders["0"]);
    }

    public MachineClient Client => _run.Client;

    public string Folder => _run.Folder;

    public bool HasCrashed => _run.HasCrashed;

    public bool HasRestarted => _runs > 1;

    /// <summary>Plans a crash. Each request has two steps: before it is sent, and after the host has responded.</summary>
    /// <param name="steps">The steps that still succeed.</param>
    /// <param name="begin">A call that starts before the first of them, on a run that has not crashed.</param>
    public async Task CrashAfterAsync(int steps, Action<MachineClient>? begin = null)
    {
        while (!_run.TryPlanCrash(steps, begin)) await RestartAsync();
    }

    /// <summary>Crashes now if it has not yet, and starts the next run.</summary>
    /// <param name="change">Changes the folder in between.</param>
    public async Task RestartAsync(Action<string>? change = null)
    {
        _run.Crash();
        await _run.Client.DisposeAsync();
        _run.Dispose();
        change?.Invoke(_run.Copy);
        _run = new(this, _run.Copy);
    }

    public async ValueTask DisposeAsync()
    {
        await _run.Client.DisposeAsync();
        _run.Dispose();
        _folders.Dispose();
    }

    private sealed class Run : HttpMessageHandler
    {
        private readonly Lock _sync = new();
        private readonly HttpMessageInvoker _path;
        private int _stepsLeft = int.MaxValue;

        public Run(CrashingMachine machine, string folder)
        {
            (Folder, Copy) = (folder, machine._folders[$"{++machine._runs}"]);
            _path = new(machine._path, disposeHandler: false);
            var options = machine._options();
            options.Handler = this;
            Client = new(folder, options);
            machine._started(Client);
        }

        public MachineClient Client { get; }

        public string Folder { get; }

        public string Copy { get; }

        public bool HasCrashed { get; private set; }

        public bool TryPlanCrash(int steps, Action<MachineClient>? begin)
        {
            lock (_sync)
            {
                if (HasCrashed) return false;
                begin?.Invoke(Client);
                _stepsLeft = steps + 1;
                return true;
            }
        }

        public void Crash()
        {
            lock (_sync)
            {
                if (HasCrashed) return;
                HasCrashed = true;
                Directory.CreateDirectory(Copy);
                foreach (var name in Files) TryCopy(name);
            }
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!Survives()) throw new HttpRequestException(HttpRequestError.ConnectionError);
            var response = await _path.SendAsync(request, cancellationToken);
            if (Survives()) return response;
            response.Dispose();
            throw new HttpRequestException(HttpRequestError.ConnectionError);
        }

        protected override void Dispose(bool disposing)
        {
            _path.Dispose();
            base.Dispose(disposing);
        }

        private bool Survives()
        {
            lock (_sync)
            {
                if (--_stepsLeft == 0) Crash();
                return !HasCrashed;
            }
        }

        private void TryCopy(string name)
        {
            try
            {
                File.Copy(Path.Combine(Folder, name), Path.Combine(Copy, name));
            }
            catch (FileNotFoundException)
            {
                // The folder has no such file now.
            }
        }
    }
}
