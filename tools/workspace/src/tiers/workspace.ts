/** The functions and paths of `workspace.mjs`, which is plain JavaScript because it runs before the compiler is installed. */
export interface Workspace {
  readonly root: string
  /** The directories of all packages, relative to the root. */
  readonly members: readonly string[]
  /** When the installation ended. It sets the mode of each package's commands, which is no edit during the run. */
  readonly installedMs: number
  /** The names of the steps other than tests that have failed so far. */
  readonly failedSteps: string[]
  bin(name: string): string
  runQuietly(command: string, args: readonly string[]): Promise<number>
}
