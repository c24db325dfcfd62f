import { readFileSync } from 'node:fs'

const rows = ['java.jsonl', 'java-time.jsonl']
  .flatMap((name) =>
    readFileSync(new URL(`../../testdata/${name}`, import.meta.url), 'utf8')
      .trimEnd()
      .split('\n'),
  )
  .map((line) => JSON.parse(line) as unknown[])

/** Returns the cases of one kind that a recorder in `testdata/` printed. A result of `null` means that Java threw. */
export function recorded<Row extends unknown[]>(kind: string): Row[] {
  const cases = rows.filter(([first]) => first === kind).map((row) => row.slice(1) as Row)
  if (cases.length === 0) throw new Error(`the recording has no cases of the kind ${kind}`)
  return cases
}
