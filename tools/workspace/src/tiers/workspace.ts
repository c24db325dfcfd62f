/** The functions and paths of `workspace.mjs`, which is plain JavaScript because it runs before the compiler is installed. */
export interface Workspace {
  readonly root: string
  /** A directory for files that are kept between runs. */
  readonly stateFolder: string
  /** The directories of all packages, relative to the root. */
  readonly members: readonly string[]
  /** The names of the steps other than tests that have failed so far. */
  readonly failedSteps: string[]
  bin(name: string): string
  isInterrupted(exitCode: number): boolean
  run(command: string, args: readonly string[], options: { cwd: string; env: NodeJS.ProcessEnv }): Promise<number>
  runQuietly(command: string, args: readonly string[]): Promise<number>
}
