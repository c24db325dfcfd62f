import { Program } from './program.ts'

type ReadAscii = (bytes: Uint8Array, start: number) => string | undefined

/** Up to this size, one call of `String.fromCharCode` is faster than a call into Node's UTF-8 decoder. */
const SIZE_MAX = 48

/**
 * The functions that decode an ASCII string, indexed by string length and compiled on first use. Each calls
 * `String.fromCharCode` with a fixed number of arguments, which lets V8 create the string in one step.
 */
const readers = Array.from<ReadAscii | undefined>({ length: SIZE_MAX + 1 })

/** Decodes a short ASCII string. Returns `undefined` if the string is too long or not ASCII. */
export function shortAscii(bytes: Uint8Array, start: number, size: number): string | undefined {
  if (size > SIZE_MAX) return undefined
  readers[size] ??= compileReader(size)
  return readers[size](bytes, start)
}

function compileReader(size: number): ReadAscii {
  const names = Array.from({ length: size }, (_, index) => `b${index}`)
  const loads = names.map((name, index) => `const ${name} = bytes[start + ${index}];`)
  const result = `(${[0, ...names].join(' | ')}) > 0x7f ? undefined : String.fromCharCode(${names.join(', ')})`
  const program = new Program()
  return program.compile(program.declare('bytes, start', () => `${loads.join('\n')}\nreturn ${result};`))
}
