import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { SchemaFiles, schemaFilesIn } from './schema-file.ts'

let folder: string
beforeEach(() => {
  folder = temporaryDirectory(onTestFinished)
})

function save(name: string, content: string | Uint8Array): string {
  const path = join(folder, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  return path
}

const text = '{"type": "enum", "name": "Größe", "symbols": ["A"]}\n'
const read = (path: string) => new SchemaFiles().read(path)

it('reads files with byte-order marks, UTF-16 and Windows line endings', () => {
  expect(read(save('a.avsc', `\ufeff${text.replace('\n', '\r\n')}`)).text).toBe(text)
  expect(read(save('b.avsc', Buffer.from(`\ufeff${text}`, 'utf16le'))).text).toBe(text)
  expect(() => read(save('c.avsc', Buffer.from(`\n\n${text}`, 'latin1')))).toThrow(
    'c.avsc: line 3 is not UTF-8, but in an encoding such as Windows-1252; save the file as UTF-8',
  )
  expect(() => read(save('d.proto', ' \n'))).toThrow('d.proto is empty')
})

it('detects the schema type from the extension, or else from the content', () => {
  expect(read(save('a.json', text)).schemaType).toBe('AVRO')
  expect(read(save('b.json', '{"type": "object", "properties": {"type": {"const": "x"}}}')).schemaType).toBe('JSON')
  expect(read(save('c.txt', '// c\nsyntax = "proto3";')).schemaType).toBe('PROTOBUF')
  expect(new SchemaFiles().read(save('d.json', '{"type": "array", "items": "int"}'), 'AVRO').schemaType).toBe('AVRO')
})

it('finds Avro types by their definitions in neighbouring files, or by namespace', () => {
  const order = (type: string) => `{"type":"record","name":"a.O","fields":[{"name":"x","type":"${type}"}]}`
  save('a/whatever.avsc', '{"type":"enum","name":"a.E","symbols":["A"]}')
  save('b/c/F.avsc', '{"type":"fixed","name":"b.c.F","size":2}')
  save('a/broken.avsc', '{')
  const names = (path: string) => read(path).references.map(({ name }) => name)
  expect(names(save('a/one.avsc', order('E')))).toEqual(['a.E'])
  expect(names(save('a/two.avsc', order('b.c.F')))).toEqual(['b.c.F'])
  expect(read(save('a/three.avsc', order('a.None'))).missing).toEqual(['a.None'])
  save('a/other.avsc', '{"type":"enum","name":"a.E","symbols":["B"]}')
  expect(() => read(save('a/one.avsc', order('E')))).toThrow('a.E is defined in')
})

it('finds the schemas in a directory among other files', () => {
  save('a.avsc', '"int"')
  save('package.json', '{"type": "module", "name": "x"}')
  save('tsconfig.json', '{"$schema": "https://json.schemastore.org/tsconfig", "include": []}')
  save('order.json', '{"type": ["object", "null"]}')
  save('avro.json', text)
  save('node_modules/b.avsc', '"int"')
  save('in/c.proto', 'syntax = "proto3";')
  const names = (recursive: boolean) => schemaFilesIn(folder, { recursive }).map((path) => relative(folder, path))
  expect(names(false)).toEqual(['a.avsc', 'avro.json', 'order.json'])
  expect(names(true)).toEqual(['a.avsc', 'avro.json', 'in/c.proto', 'order.json'])
  expect(() => schemaFilesIn(join(folder, 'none'), { recursive: false })).toThrow('none cannot be read')
})

it('rejects files that reference each other', () => {
  save('a.json', '{"properties":{"b":{"$ref":"b.json"}}}')
  expect(() => read(save('b.json', '{"properties":{"a":{"$ref":"a.json"}}}'))).toThrow('refers to itself')
})
