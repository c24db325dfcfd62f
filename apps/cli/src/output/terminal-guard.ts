import { StringDecoder } from 'node:string_decoder'
import { escaped, unicodeEscape } from './printable.ts'

/** Every control character except tabs and line breaks, and the characters that reorder text. */
const UNSAFE = /[^\P{Cc}\n\t\r]|\r(?!\n)|\p{Bidi_Control}/gu

const verbatimChunks = new WeakSet<Uint8Array>()
const guardedWrites = new WeakSet<object>()

/**
 * Escapes everything that is written to a terminal from now on. Names, records and error messages come from other
 * parties, and a terminal would obey the control sequences in them. Redirected standard output keeps its exact bytes.
 * Standard error is always escaped, because it is no data, and reaches terminals through `tee` and logs.
 */
export function guardTerminal(stream: NodeJS.WriteStream): void {
  if ((!stream.isTTY && stream !== process.stderr) || guardedWrites.has(stream.write)) return
  const write = stream.write.bind(stream) as (chunk: string | Uint8Array, ...rest: unknown[]) => boolean
  const decoder = new StringDecoder()
  // JSON leaves the characters from DEL on unescaped, and stays valid only with the `\u` form.
  const escapeOne = (character: string) => (character < ' ' ? escaped(character) : unicodeEscape(character))
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]) => {
    if (typeof chunk !== 'string' && verbatimChunks.has(chunk)) return write(chunk, ...rest)
    const text = typeof chunk === 'string' ? chunk : decoder.write(chunk)
    return write(text.replace(UNSAFE, escapeOne), ...rest.filter((argument) => typeof argument === 'function'))
  }
  guardedWrites.add(stream.write)
}

/** Marks output whose control sequences must reach the terminal. Any foreign text in it must be escaped already. */
export function verbatim(output: string | Buffer): Buffer {
  const chunk = typeof output === 'string' ? Buffer.from(output) : output
  verbatimChunks.add(chunk)
  return chunk
}

/** Returns a view of `stream` for `readline`, which moves the cursor to edit a line. */
export function forLineEditing(stream: NodeJS.WriteStream): NodeJS.WriteStream {
  const write = (text: string, onWritten?: () => void) => stream.write(verbatim(text), onWritten)
  return new Proxy(stream, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name)
      return name === 'write' ? write : typeof member === 'function' ? member.bind(target) : member
    },
  })
}
