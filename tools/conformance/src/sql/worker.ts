import { type CaseResult, parseCase } from './case.ts'
import { runQueryCase } from './query-case.ts'

/** Runs each case that the parent process sends, and sends back its result. */
export function serveCases(): void {
  const describe = (error: unknown) => (error instanceof Error ? (error.stack ?? error.message) : String(error))
  const send = (result: CaseResult) => void process.send?.(result)
  process.on('uncaughtException', (error) => send({ outcome: 'crashed', detail: describe(error) }))
  process.on('disconnect', () => process.exit())
  process.on('message', (line: string) => {
    run(line).then(send, (error: unknown) =>
      send({ outcome: 'differs', detail: describe(error).split('\n').slice(0, 5).join('\n') }),
    )
  })
}

async function run(line: string): Promise<CaseResult> {
  const sqlCase = parseCase(line)
  if (sqlCase.kind === 'rest') return (await import('./rest-case.ts')).runRestCase(sqlCase)
  return runQueryCase(sqlCase)
}
