import { loadUserFunctions } from '@ottla/sql'
import { runTestCase, SqlTestDriver } from '@ottla/sql/testing'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { printLines } from '../output/print-text.ts'
import { printable } from '../output/printable.ts'
import { parseVariables, readScript } from './script-input.ts'

export interface SqlTestFlags {
  readonly define?: string[]
  readonly functions?: string[]
  readonly output: OutputFormat | 'csv'
}

/** Runs each test case with a new driver, and fails if any has differences. */
export async function runSqlTest(file: string, cases: readonly string[], flags: SqlTestFlags): Promise<void> {
  if (flags.output === 'csv') throw new UsageError('sql test has no CSV output; use -o json')
  if ('file' in flags || 'execute' in flags) throw new UsageError('sql test takes its files as arguments, not -f or -e')
  const statements = readScript(file)
  const variables = parseVariables(flags.define)
  const functions = await loadUserFunctions(flags.functions ?? []).catch((cause: Error) => {
    throw new InputError(cause.message, { cause })
  })
  const results = []
  for (const test of cases) {
    const json = readScript(test)
    const driver = new SqlTestDriver({ functions })
    try {
      for (const [name, value] of variables)
        await driver.execute(`DEFINE \`${name}\` = '${value.replaceAll("'", "''")}';`)
      await driver.execute(statements)
    } catch (cause) {
      throw new InputError(printable(`${file}: ${(cause as Error).message}`), { cause })
    }
    const differences = await runTestCase(driver, json).catch((error: Error) => [error.message])
    const passed = differences.length === 0
    results.push({ test, passed, differences })
    if (flags.output === 'table')
      printLines([`${passed ? 'ok    ' : 'FAILED'}  ${test}`, ...differences.map((line) => `  ${line}`)].map(printable))
  }
  printData(results, flags.output)
  const failedCount = results.filter(({ passed }) => !passed).length
  if (failedCount > 0) throw new InputError(`${failedCount} of ${results.length} tests failed`)
}
