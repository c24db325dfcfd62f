import { Buffer } from 'node:buffer'
import { Program, propertyKey } from '../avro/codec/program.ts'
import { input, readScalar } from './scalar-reader.ts'

/** Limits the generated code, in comparisons and assignments. V8 does not optimize a much larger function. */
const CODE_SIZE_MAX = 1200
const STEP_SIZE = 6

/** The objects and arrays that have been seen at one path. A scalar is accepted at every path. */
interface Layout {
  object?: Members
  items?: Layout
}

/** A node in the tree of an object's names: the ways in which the object can go on after the names that lead here. */
interface Members {
  canEnd?: true
  readonly next: Map<string, Members & { readonly value: Layout }>
}

const isNext = (character: string) => `bytes[at] === ${character.charCodeAt(0)}`
const SKIP_SPACE = `if (${isNext(' ')}) at++;`

/** Collects the layouts of JSON values, which are the names of their objects in order, and compiles a parser for them. */
export class Layouts {
  readonly #root: Layout = {}
  codeSize = 0

  add(value: unknown, layout = this.#root): void {
    if (typeof value !== 'object' || value === null) return
    if (Array.isArray(value)) {
      if (layout.items === undefined && !this.#grow(2 * STEP_SIZE)) return
      layout.items ??= {}
      for (const item of value) this.add(item, layout.items)
    } else if (layout.object !== undefined || this.#grow(STEP_SIZE)) {
      layout.object ??= { next: new Map() }
      this.#addMembers(Object.entries(value), layout.object)
    }
  }

  /** Returns a function like `readScalar` that also reads the objects and arrays with known layouts. */
  compile(): typeof readScalar {
    const program = new Program()
    return program.compile(declareReader(program, this.#root))
  }

  #addMembers(entries: readonly [string, unknown][], first: Members): void {
    let members = first
    for (const [name, value] of entries) {
      let next = members.next.get(name)
      if (next === undefined) {
        if (!this.#grow(STEP_SIZE + encodeName(name).length / 4)) return
        next = { next: new Map(), value: {} }
        members.next.set(name, next)
      }
      this.add(value, next.value)
      members = next
    }
    if (!members.canEnd && this.#grow(1 + entries.length)) members.canEnd = true
  }

  #grow(size: number): boolean {
    if (this.codeSize + size > CODE_SIZE_MAX) return false
    this.codeSize += size
    return true
  }
}

function declareReader(program: Program, { object, items }: Layout): string {
  const scalar = program.constant(readScalar)
  if (object === undefined && items === undefined) return scalar
  return program.declare(
    'at',
    () => `const input = ${program.constant(input)}, { bytes, view } = input;
      ${object ? `if (${isNext('{')}) { at++; ${generateMembers(program, object, [])} }` : ''}
      ${items ? `if (${isNext('[')}) { at++; ${generateItems(program, items)} }` : ''}
      return ${scalar}(at);`,
  )
}

function generateMembers(program: Program, { canEnd, next }: Members, fields: readonly string[]): string {
  const variable = `v${fields.length}`
  const branches = [...next].map(([name, member]) => {
    const token = encodeName(name)
    return `if (${generateMatch(token)}) {
      at += ${token.length};
      ${generateValue(program, member.value, variable)}
      ${generateMembers(program, member, [...fields, `${propertyKey(name)}: ${variable}`])}
    }`
  })
  return `${canEnd ? `if (${isNext('}')}) { input.position = at + 1; return { ${fields.join()} }; }` : ''}
    ${fields.length > 0 ? `if (!(${isNext(',')})) return; at++; ${SKIP_SPACE}` : ''}
    ${branches.join('\n')}
    return;`
}

function generateItems(program: Program, items: Layout): string {
  return `const items = [];
    if (!(${isNext(']')})) for (;; at++) {
      ${generateValue(program, items, 'item')}
      items.push(item);
      if (!(${isNext(',')})) break;
    }
    input.position = at + 1;
    return ${isNext(']')} ? items : undefined;`
}

function generateValue(program: Program, layout: Layout, variable: string): string {
  return `${SKIP_SPACE}
    const ${variable} = ${declareReader(program, layout)}(at);
    if (${variable} === undefined) return;
    at = input.position;`
}

/** Compares four bytes at a time. The last comparison overlaps the one before it. */
function generateMatch(token: Buffer): string {
  if (token.length < 4) return [...token].map((byte, index) => `bytes[at + ${index}] === ${byte}`).join(' && ')
  return Array.from({ length: Math.ceil(token.length / 4) }, (_, index) => {
    const offset = Math.min(4 * index, token.length - 4)
    return `view.getInt32(at + ${offset}, true) === ${token.readInt32LE(offset)}`
  }).join(' && ')
}

function encodeName(name: string): Buffer {
  return Buffer.from(`${JSON.stringify(name)}:`)
}
