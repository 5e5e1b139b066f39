import Arguments
import CCommandLine
import Commands
import Experiments

/// `hearsay` with the simulator and the experiments. `hearsay` executes it for `simulate` and `experiment`.
///
/// It has the other commands too. So it can describe the whole command line for the manual pages, and the nodes and brokers that
/// an experiment starts are always of the commit that the results name.
@main
struct HearsayLab: ParsableCommand {
    static let configuration = commandList(simulate: SimulateCommand.self, experiment: ExperimentCommand.self)

    static func main() {
        if programWords.count > 3, programWords[1] == BoundChild.option, let parent = Int32(programWords[2]) {
            execute_as_child_of(parent, 3)
        }
        main(wrongUsage: .wrongUsage)
    }
}
