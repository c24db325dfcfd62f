import { describe, expect, it } from 'vitest'
import { bytesOfString, compactOf, elementsOf, HalfCharacterError, membersOf } from './raw-json.ts'

const latin1 = (text: string | Buffer) => Buffer.from(text as string).toString('latin1')

describe('membersOf and elementsOf', () => {
  it('give each value as it stands there, names in their order and twice where they stand twice', () => {
    const object = ' { "b" : 10.00 , "1":9007199254740993,"b":[1, {"x":"]}"}],"c":"a\\"},\\\\" ,"d":null} '
    expect(membersOf(object)).toEqual([
      { name: 'b', text: '10.00' },
      { name: '1', text: '9007199254740993' },
      { name: 'b', text: '[1, {"x":"]}"}]' },
      { name: 'c', text: '"a\\"},\\\\"' },
      { name: 'd', text: 'null' },
    ])
    expect(elementsOf('[ -1.50e3 ,"," , [ ] , {} ]')).toEqual(['-1.50e3', '","', '[ ]', '{}'])
    expect(membersOf('{ }')).toEqual([])
    expect(elementsOf('[]')).toEqual([])
  })

  it.each([0, 1, 2])('find what JSON.parse finds, with an indent of %i', (indent) => {
    const odd = ['', 'a', '"', '\\', '\\"', 'é😀', '{', '}', '[]', ',', ':', ' \n\t', '\\\\"]}']
    const nested = { x: [{}, [], [[odd]], { y: { z: odd } }], '': [1, -2.5e-7, true, null] }
    const object = Object.fromEntries(odd.flatMap((name) => odd.map((value) => [name + value, [value, nested, name]])))
    const members = membersOf(latin1(JSON.stringify(object, null, indent)))
    const found = members.map(({ name, text }) => [name, JSON.parse(Buffer.from(text, 'latin1').toString())])
    expect(found).toEqual(Object.entries(object))
  })
})

describe('bytesOfString', () => {
  it('gives what a string says in UTF-8', () => {
    expect(bytesOfString(latin1('"aé\\n\\u00e9\\ud83d\\ude00😀\\\\"')).toString()).toBe('aé\né😀😀\\')
  })

  it('lets bytes pass that are not UTF-8, beside escapes too', () => {
    expect(bytesOfString('"a\xe9\xff"')).toEqual(Buffer.from('a\xe9\xff', 'latin1'))
    const mixed = Buffer.concat([Buffer.from([0xff]), Buffer.from('"😀é'), Buffer.from([0xe9])])
    expect(bytesOfString('"\xff\\"\\ud83d\\ude00\\u00e9\xe9"')).toEqual(mixed)
  })

  it('refuses half of a character, which has no bytes', () => {
    expect(() => bytesOfString('"a\\ud83d"')).toThrow(HalfCharacterError)
    expect(() => bytesOfString('"\xff\\ud83d"')).toThrow('\\ud83d')
  })
})

it('drops white space and needless escapes, and nothing else', () => {
  const compact = (json: string) => Buffer.from(compactOf(Buffer.from(json).toString('latin1')), 'latin1').toString()
  expect(compact('{ "a b" :\r\n[ 1.0, 12345678901234567890, "à \\" \\u00e9\\/\\n\\\\u0041" ] }')).toBe(
    '{"a b":[1.0,12345678901234567890,"à \\" é/\\n\\\\u0041"]}',
  )
})
