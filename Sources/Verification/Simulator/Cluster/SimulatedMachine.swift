import Basics

/// A machine of a cluster with at most one process on it. Subclasses say what runs there; how it begins and ends is the same for all.
open class SimulatedMachine {
    /// The machine.
    public let host: Host
    /// The running process's platform; nil while it is down.
    public private(set) var platform: SimulatedPlatform?
    /// Whether the process is saying goodbye, or has.
    public private(set) var isStopping = false
    /// For what its processes draw.
    public var random: SeededGenerator
    /// Called when the process has begun or ended, or begins to say goodbye.
    public var onChange: (() -> Void)?

    /// A machine that is down.
    public init(on host: Host, seed: UInt64) {
        self.host = host
        random = SeededGenerator(seed: seed)
    }

    // MARK: What runs

    /// Starts the program; `seed` is the platform's.
    open func launch(on platform: SimulatedPlatform, seed: UInt64) {}
    /// Lets the program end in order, and then calls back; it may take a while.
    open func leave(_ done: @escaping () -> Void) { done() }
    /// The process is gone.
    open func forget() {}

    // MARK: How it begins and ends

    /// Whether a process runs and means to go on.
    public var isUp: Bool { platform != nil && !isStopping }

    /// Starts the process, if the host has power and none runs.
    public func start() {
        guard platform == nil, host.isOn else { return }
        isStopping = false
        let seed = random.next()
        let platform = SimulatedPlatform(on: host, seed: seed)
        self.platform = platform
        launch(on: platform, seed: seed)
        onChange?()
    }

    /// SIGTERM: the process says goodbye and ends.
    public func stop() {
        guard isUp else { return }
        isStopping = true
        onChange?()
        leave { [weak self] in
            guard let self, isStopping else { return }
            // Not in the middle of a callback of the process itself.
            host.world.at(host.world.time) { [weak self] in if self?.isStopping == true { self?.kill() } }
        }
    }

    /// kill -9.
    public func kill() {
        host.killProcesses()
        end()
    }

    /// The host's power goes: no FIN, no reset.
    open func powerOff() {
        host.powerOff()
        end()
    }

    private func end() {
        guard platform != nil else { return }
        platform = nil
        forget()
        onChange?()
    }
}
