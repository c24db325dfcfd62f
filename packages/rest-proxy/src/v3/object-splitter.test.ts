import { createJsonSamples } from '@ottla/java-compat/testing'
import { expect, it } from 'vitest'
import { ObjectSplitter } from './object-splitter.ts'

it('finds the same objects wherever the chunks end', () => {
  const objects = ['{"a":"}\\"{","b":{"c":[{}]}}', '{}', '{"é":"\\\\"}']
  const stream = Buffer.from(` ${objects[0]}\r\n${objects[1]}${objects[2]}\n`)
  for (let size = 1; size <= stream.length; size += 1) {
    const splitter = new ObjectSplitter(100)
    const found: string[] = []
    for (let start = 0; start < stream.length; start += size) {
      for (const object of splitter.split(stream.subarray(start, start + size))) found.push(object.toString())
    }
    expect([found, splitter.heldBytes]).toEqual([objects, 0])
  }
})

it('rejects an oversized object before its end, and anything that is not an object', () => {
  expect(() => [...new ObjectSplitter(5).split(Buffer.from('{"long'))]).toThrow('larger than 5 bytes')
  expect(() => [...new ObjectSplitter(5).split(Buffer.from('[{}]'))]).toThrow('has to be JSON objects')
})

it.each([1, 5, 4096])('finds generated objects after an invalid one, in chunks of %i bytes', (size) => {
  const samples = createJsonSamples(300).filter(({ text, value }) => value !== undefined && text[0] === '{')
  const stream = Buffer.concat([Buffer.from('{"a":[1}'), ...samples.map(({ bytes }) => bytes)])
  const splitter = new ObjectSplitter(10_000)
  const found: string[] = []
  for (let start = 0; start < stream.length; start += size)
    for (const object of splitter.split(stream.subarray(start, start + size))) found.push(object.toString())
  expect(found).toEqual(['{"a":[1}', ...samples.map(({ text }) => text.trim())])
})
