/** Packs .proto files into a parameter of the page's URL, in the form that the console's `compileProtoFiles` reads. */

/** A request has the URL twice, also as its referrer, and its headers are limited to 16 KiB. */
export const PACKED_LENGTH_MAX = 6000

const STRINGS_AND_COMMENTS = /("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')|\/\/.*|\/\*[\s\S]*?\*\//g

export function namesIn(packed: string): string[] {
  return packed === '' ? [] : packed.split(',').map((entry) => entry.split(':')[0]!)
}

/** Adds files to those that are already packed, because a file dialog selects from only one directory. */
export async function addFiles(packed: string, files: readonly File[]): Promise<string> {
  const added = await Promise.all(files.map(pack))
  const names = namesIn(added.join())
  const kept = packed.split(',').filter((entry) => entry !== '' && !names.includes(namesIn(entry)[0]!))
  return [...kept, ...added].join()
}

async function pack(file: File): Promise<string> {
  // Line breaks stay, so that errors have the file's line numbers.
  const text = (await file.text())
    .replace(STRINGS_AND_COMMENTS, (found, string?: string) => string ?? ` ${found.replace(/.+/g, '')}`)
    .replace(/^[ \t]+/gm, '')
  const deflated = new Response(new Blob([text]).stream().pipeThrough(new CompressionStream('deflate-raw')))
  const base64 = btoa(
    Array.from(new Uint8Array(await deflated.arrayBuffer()), (byte) => String.fromCharCode(byte)).join(''),
  )
  return `${file.name.replace(/[:,]/g, '_')}:${base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')}`
}
