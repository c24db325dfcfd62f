import { rootCommandFor } from './program/load-command.ts'
import { runProgram } from './program/run-program.ts'

/** Entry point of the `ottla` commands. `broker start` and the commands in `quick-main.ts` have their own bundles. */
export function main(args: readonly string[]): Promise<void> {
  return runProgram(args, () => run(args))
}

async function run(args: readonly string[]): Promise<void> {
  const mayBeTool = /^(kafka-|connect-|trogdor)/.test(args[0] ?? '')
  if (mayBeTool && (await (await import('./kafka-tools/tool-list.ts')).runTool(args))) return
  await (await rootCommandFor(args)).parseAsync([...args], { from: 'user' })
}
