import { expect, it, onTestFinished } from 'vitest'
import { describeDifference, Observer, type Row } from './observer.ts'

const [ANN, LUC]: [Row, Row] = [
  ['ann', '1'],
  ['luc', '2'],
]

it.for<[string | undefined, Row[]]>([
  [undefined, [LUC, ANN]],
  ['1 missing (luc: 2)', [ANN]],
  ['1 extra (eve: 3)', [ANN, LUC, ['eve', '3']]],
  ['1 repeated (ann: 1)', [ANN, LUC, ANN]],
  ['1 different (luc: 4 instead of 2)', [ANN, ['luc', '4']]],
])('describes a difference as %s', ([description, rows]) => {
  expect(describeDifference([ANN, LUC], rows)).toBe(description)
})

/** Watches a reader that gets these results in turn, while the source has only ANN. */
function watchReads(results: (Row[] | Error)[], disturbed: string[] = []): Promise<void> {
  const read = async () => {
    const result = results.shift() ?? [ANN]
    if (result instanceof Error) throw result
    return result
  }
  const readers = [{ name: 'the reader', needs: ['target'], intervalMs: 0, read }]
  const job = { write: async () => {}, expected: async () => [ANN], status: async () => ({ isClean: true, text: '' }) }
  const observer = new Observer({ ...job, readers }, new Set(disturbed))
  onTestFinished(() => observer.stop())
  return observer.watch(60_000)
}

it('reports a row that is missing from a single read, but not one that the source has deleted', async () => {
  await expect(watchReads([[ANN, LUC], [ANN], [], [ANN]])).rejects.toThrow(
    'missed 1 rows that it had seen, such as ann',
  )
})

it('reports an error from a healthy target, once the result exists', async () => {
  const results = [new Error('no such table'), [ANN], new Error('permission denied')]
  await expect(watchReads(results, ['broker'])).rejects.toThrow('got an error: permission denied')
})

it('excuses the errors of a disturbed target, but not its missing rows', async () => {
  await expect(watchReads([[ANN], new Error('refused'), []], ['target'])).rejects.toThrow('missed 1 rows')
})
