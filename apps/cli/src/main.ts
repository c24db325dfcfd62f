import { rootCommandFor } from './program/load-command.ts'
import { runProgram } from './program/run-program.ts'

/** The commands of `ottla`. `broker start` and the commands of `quick-main.ts` are bundles of their own. */
export function main(args: readonly string[]): Promise<void> {
  return runProgram(args, () => run(args))
}

async function run(args: readonly string[]): Promise<void> {
  const mayBeTool = /^(kafka-|connect-|trogdor)/.test(args[0] ?? '')
  if (mayBeTool && (await (await import('./kafka-tools/tool-list.ts')).runTool(args))) return
  await (await rootCommandFor(args)).parseAsync([...args], { from: 'user' })
}
