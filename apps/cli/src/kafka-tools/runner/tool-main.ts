/** Runs a tool with its arguments, and sets the exit code. */
export type ToolMain = (args: readonly string[]) => Promise<void>

/** The release whose flags and output the tools have. `--version` prints it, because scripts choose flags by it. */
export const KAFKA_VERSION = '4.3.1'
