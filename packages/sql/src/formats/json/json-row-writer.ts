import { writeInteger } from '@ottla/java-compat/json-core'
import type { CodeWriter } from '../../expressions/code-writer.ts'
import { type Field, structType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import { SlabWriter } from '../slab-writer.ts'
import * as Kind from './json-kind.ts'
import { SPAN_BITS } from './json-layout.ts'
import { JsonShape } from './json-shape.ts'
import { JsonWriter } from './json-writer.ts'

const RESULT_BYTES_MAX = 16 * 1024
/** The views of results up to this size are kept, because creating one costs as much as writing a few values. */
const KEPT_VIEW_BYTES_MAX = 1024
const TOO_LARGE = new RangeError('The result needs the general writer.')

/** A slab that never moves, so that compiled code can treat its memory as a constant. */
class FixedSlab extends SlabWriter {
  readonly #views: Uint8Array[] = []

  constructor() {
    super()
    super.reserve(RESULT_BYTES_MAX)
  }

  override reserve(sizeBytes: number): void {
    if (this.position + sizeBytes > this.bytes.length) throw TOO_LARGE
  }

  viewOf(sizeBytes: number): Uint8Array {
    if (sizeBytes > KEPT_VIEW_BYTES_MAX) return this.bytes.subarray(0, sizeBytes)
    this.#views[sizeBytes] ??= this.bytes.subarray(0, sizeBytes)
    return this.#views[sizeBytes]
  }
}

const slab = new FixedSlab()
const writer = new JsonWriter(slab)

function writeValue(position: number, value: Value, shape: JsonShape): number {
  slab.position = position
  writer.append(value, shape)
  return slab.position
}

/**
 * Emits statements that write the variable `row` as `JsonWriter` does, and returns the code of the result. The next row
 * overwrites that result. The statements throw if it is too large. `hasSpan` is true for the positions of the row
 * that have the form of `JsonCodec.readSpansAt`, and `spans` is the memory to which those refer.
 */
export function emitJsonRow(
  code: CodeWriter,
  columns: readonly Field[],
  hasSpan: (index: number) => boolean,
  spans: DataView,
): string {
  const { children, labels } = new JsonShape(structType(columns))
  const [output, input] = [code.constant(slab.view), code.constant(spans)]
  code.write(`let at = 1, cell; ${output}.setUint8(0, ${'{'.charCodeAt(0)});`)
  for (const [index, shape] of children.entries()) {
    const label = labels[index]!
    code.write(`${label.toStatements(output, 'at')} at += ${label.sizeBytes}; cell = row[${index}];`)
    const write = (value: string) => `at = ${code.constant(writeValue)}(at, ${value} ?? null, ${code.constant(shape)});`
    if (hasSpan(index)) {
      code.write(`if (typeof cell === 'number') {
        const start = cell >> ${SPAN_BITS}, size = (cell & ${2 ** SPAN_BITS - 1}) - start;
        for (let done = 0; done < size; done += 4) ${output}.setInt32(at + done, ${input}.getInt32(start + done, true), true);
        at += size;
      } else ${write('cell[0]')}`)
    } else if (shape.kind <= Kind.TIME)
      code.write(
        `if (typeof cell === 'number') at = ${code.constant(writeInteger)}(${output}, at, cell); else ${write('cell')}`,
      )
    else code.write(write('cell'))
  }
  code.write(`${output}.setUint8(at, ${'}'.charCodeAt(0)});`)
  return `${code.constant(slab)}.viewOf(at + 1)`
}
