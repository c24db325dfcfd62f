import { createJsonSamples } from '@ottla/java-compat/testing'
import { expect, it } from 'vitest'
import { JsonSplitter } from './json-splitter.ts'

const samples = createJsonSamples(300).filter(({ value }) => value !== undefined)
const texts = ['{}', ...samples.map(({ text }) => text.replaceAll('\r', '').trim())]

it.each([1, 2, 7, 4096])('finds each value and its line in chunks of %i characters', (size) => {
  const expected = texts.map((text, index) => ({
    text,
    line: [...texts.slice(0, index), ''].join('\n').split('\n').length,
  }))
  for (const file of [`${texts.join('\n')}\n`, `[${texts.join(',\n')}]\n`]) {
    const splitter = new JsonSplitter()
    expect(file.match(new RegExp(`.{1,${size}}`, 'gs'))!.flatMap((chunk) => splitter.push(chunk))).toEqual(expected)
    splitter.end()
  }
})
