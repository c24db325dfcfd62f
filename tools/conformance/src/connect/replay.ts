import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { type ConverterLine, checkConverter, checkTransform, lacksInput } from '@ottla/connect/testing'

const DIFFERENCES_SHOWN = 50

/** Compares Ottla's converters and transforms with recorded results, and returns whether all match. */
export async function replayConnect(folder: string, tell: (line: string) => void): Promise<boolean> {
  const converters = await replay(join(folder, 'converters.jsonl'), tell, (line: ConverterLine) => {
    return lacksInput(line) ? 'left out' : checkConverter(line)
  })
  const transforms = await replay(join(folder, 'transforms.jsonl'), tell, checkTransform)
  return converters && transforms
}

async function replay<Line extends { readonly id: string }>(
  file: string,
  tell: (line: string) => void,
  check: (line: Line) => string | undefined,
): Promise<boolean> {
  let count = 0
  let leftOut = 0
  let different = 0
  for await (const text of createInterface({ input: createReadStream(file, 'utf8'), crlfDelay: Infinity })) {
    if (text === '') continue
    const line = JSON.parse(text) as Line
    const difference = check(line)
    count++
    if (difference === 'left out') {
      leftOut++
      tell(`${line.id}: left out, as the recording lacks its input`)
    } else if (difference !== undefined && ++different <= DIFFERENCES_SHOWN) tell(`${line.id}: ${difference}`)
  }
  tell(`${file}: ${count - leftOut - different} of ${count - leftOut} lines agree`)
  return count > leftOut && different === 0
}
