import type { RecordCursor } from '@ottla/protocol/record'
import { listSteps, type Step, type StepOf } from '../../catalog/query-plan.ts'
import { isStoredIn, recordPartOf, type Source } from '../../catalog/source.ts'
import { ROWTIME, SYSTEM_COLUMNS } from '../../catalog/source-row.ts'
import { listSlots } from '../../expressions/bound.ts'
import { Emitter } from '../../expressions/emitter.ts'
import { isUnwrapped } from '../../formats/formats.ts'
import type { JsonCodec } from '../../formats/json/json-codec.ts'
import { emitJsonRow } from '../../formats/json/json-row-writer.ts'
import { createKafkaCodec } from '../../formats/kafka.ts'
import { startRow } from '../../functions/work-limit.ts'
import type { RunEnvironment } from '../environment.ts'

/** Returns the value of a record's result, or the number of the filter that drops it, or undefined for an unusual record. */
export type Transcoder = (records: RecordCursor) => Uint8Array | number | undefined

type RowStep = StepOf<'filter' | 'project'>

/** Each returns whether a key that is not null has the same bytes after it is read and written. */
const KEY_CHECKS: Readonly<Record<string, (records: RecordCursor) => boolean>> = {
  NONE: () => false,
  INTEGER: ({ keySize }) => keySize === 4,
  BIGINT: ({ keySize }) => keySize === 8,
  STRING({ bytes, keyPosition, keySize }) {
    let bits = 0
    for (let index = 0; index < keySize; index++) bits |= bytes[keyPosition + index]!
    return bits < 0x80
  },
}

/**
 * Compiles a query that only filters and projects JSON into one function from the bytes of a record to those of its
 * result. `codec` reads the source's values. Returns undefined for any other query.
 *
 * The function has no effects. If an expression fails, it gives up, and the query's steps log the failure.
 */
export function compileTranscoder(
  last: Step,
  target: Source,
  codec: JsonCodec,
  environment: RunEnvironment,
): Transcoder | undefined {
  const [first, read, ...steps] = listSteps(last).toReversed()
  if (first?.kind !== 'source' || read?.kind !== 'read' || !steps.every(isRowStep)) return undefined
  const { source } = first
  const checkKey = KEY_CHECKS[describeKey(source)]
  if (!isPlain(source) || !isPlain(target) || !checkKey || describeKey(source) !== describeKey(target)) return undefined

  const emitter = new Emitter(environment, 'throw')
  const { code } = emitter
  const values = read.source.columns.filter((column) => isStoredIn(column, 'value'))
  const columns = read.fields.map((field) => read.source.columns[field - SYSTEM_COLUMNS.length])
  const { origins, computed } = traceColumns(read.fields.length, steps)
  const positions = columns.map((column) => values.indexOf(column!))
  const isComputed = (position: number) => positions.some((one, slot) => one === position && computed.has(slot))
  const reads = read.fields.map((field, slot) => {
    const column = columns[slot]
    if (column?.role === 'value') return `values[${positions[slot]}]`
    if (column?.role !== 'key') return field === ROWTIME ? 'records.timestamp' : undefined
    if (!computed.has(slot) && !origins.includes(slot)) return 'null'
    return `records.keySize < 0 ? null : ${code.constant(createKafkaCodec(column))}.deserialize(records.key)[0]`
  })
  if (reads.includes(undefined)) return undefined
  const copied = codec.copyAsSpans(positions.filter((position) => position >= 0 && !isComputed(position)))

  const body = code.function('records', () => {
    code.write(`const { bytes, valuePosition, valueSize } = records;
      if (valueSize < 0 || !(records.keySize < 0 || ${code.constant(checkKey)}(records))) return;
      const values = ${code.constant(codec)}.readSpansAt(bytes, valuePosition, valuePosition + valueSize);
      if (values === undefined) return;
      try {
        let row = [${reads.join(', ')}];`)
    let filterCount = 0
    for (const step of steps) {
      code.write(`${code.constant(startRow)}();`)
      if (step.kind === 'filter')
        code.write(`if (${emitter.emitGuarded(step.condition)} !== true) return ${filterCount++};`)
      else code.write(`row = ${emitter.emitArray(step.expressions, code.temporary())};`)
    }
    const hasSpan = (index: number) => copied.includes(positions[origins[index]!]!)
    const result = emitJsonRow(code, recordPartOf(target, 'value').columns, hasSpan, codec.spanMemory)
    code.write(`return ${result}; } catch { return; }`)
  })
  return code.build(body)
}

function isRowStep(step: Step): step is RowStep {
  return step.kind === 'filter' || step.kind === 'project'
}

function isPlain(source: Source): boolean {
  const { type, valueFormat, timestamp, window, columns } = source
  const value = recordPartOf(source, 'value')
  const isObject = valueFormat.name === 'JSON' && value.columns.length > 0 && !isUnwrapped(value)
  const hasExtras = (valueFormat.times ?? timestamp ?? window) !== undefined || columns.some((one) => one.isAlsoInValue)
  return type === 'STREAM' && isObject && !hasExtras
}

function describeKey(source: Source): string {
  const { format, columns } = recordPartOf(source, 'key')
  if (columns.length === 0) return 'NONE'
  return format.name === 'KAFKA' ? columns[0]!.type.kind : format.name
}

/** Returns the slot of the first row of which each result is a copy, and the slots that expressions compute with. */
function traceColumns(width: number, steps: readonly RowStep[]) {
  let origins = Array.from({ length: width }, (_, slot): number | undefined => slot)
  const computed = new Set<number | undefined>()
  for (const step of steps) {
    const expressions =
      step.kind === 'filter' ? [step.condition] : step.expressions.filter(({ kind }) => kind !== 'slot')
    for (const slot of expressions.flatMap(listSlots)) computed.add(origins[slot])
    if (step.kind === 'project')
      origins = step.expressions.map((one) => (one.kind === 'slot' ? origins[one.index] : undefined))
  }
  return { origins, computed }
}
