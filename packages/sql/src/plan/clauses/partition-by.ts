import { SqlError } from '../../errors.ts'
import { bindExpression } from '../../expressions/bind.ts'
import type { Expression } from '../../syntax/expression.ts'
import { rejectSetFunctions } from '../calls.ts'
import { bindTyped, type Columns, findColumns, isSameExpression } from '../columns.ts'
import type { Planning } from '../planning.ts'
import type { Relation } from '../relation.ts'
import { checkKeyType, isKeyColumn, isKeyedBy } from '../repartition.ts'

/** Plans PARTITION BY. The records get their new key here, and move only when they are written to a topic. */
export function planPartitionBy(
  input: Relation,
  columns: Columns,
  written: readonly Expression[],
  { context }: Planning,
): Relation {
  const { functions } = context
  const reject = (problem: string, { position }: Expression) =>
    new SqlError('invalid-partition-by', problem, { position })
  if (input.type === 'TABLE')
    throw reject(
      'PARTITION BY applies only to streams, because it could give two rows of a table the same key.',
      written[0]!,
    )
  const nullKey = written.find(({ kind }) => kind === 'null')
  if (nullKey !== undefined && written.length > 1)
    throw reject('PARTITION BY NULL removes the key, so it cannot have other expressions.', nullKey)
  const nodes = nullKey === undefined ? written : []
  const repeated = nodes.find((node, index) => nodes.findIndex((other) => isSameExpression(node, other)) < index)
  if (repeated !== undefined) throw reject(`PARTITION BY has ${columns.describe(repeated)} twice.`, repeated)
  rejectSetFunctions('PARTITION BY', nodes, functions)
  const keys = nodes.map((node) => bindTyped(node, columns.scope, functions))
  for (const [index, { type }] of keys.entries()) checkKeyType(type, nodes[index]!)
  const key = nodes.map((node, index) => ({
    type: keys[index]!.type,
    equals: [node],
    selectors: [node],
    origin: 'partitioning expression',
  }))
  if (nodes.length > 0 && isKeyedBy(input, nodes) && columns.sources.length === 1) return { ...input, key }
  if (input.keyEncoding.window !== undefined && nodes.length > 0)
    throw reject('The key of a windowed stream cannot be changed.', written[0]!)

  const keySlotOf = (node: Expression) => {
    const index = node.kind === 'column' ? input.key.findIndex((column) => isKeyColumn(column, node)) : -1
    return index < 0 ? undefined : { index, type: input.key[index]!.type }
  }
  const keysWithoutValue = nodes.map((node) =>
    findColumns(node).every(keySlotOf) ? bindExpression(node, keySlotOf, functions) : null,
  )
  return {
    ...input,
    step: { kind: 'rekey', input: input.step, keys, keysWithoutValue, isStrict: false },
    key,
    keyEncoding: {},
    isPartitioned: false,
  }
}
