import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { hasRoundedInteger } from './lost-digits.ts'
import { json } from './text.ts'

it('warns once when json() without a schema rounds an integer, and names the topic', async () => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  const serde = json()
  const read = (text: string) => serde.deserialize(Buffer.from(text), { topic: 'posts', part: 'value' }, [])
  await read('{"id":"1541815603606036481","atMicros":1772357400123456}')
  expect(warn).not.toHaveBeenCalled()
  await read('{"id":1541815603606036481}')
  await read('{"id":1541815603606036483}')
  expect(warn.mock.calls).toEqual([[expect.stringContaining('posts'), { code: 'OTTLA_DIGITS_LOST' }]])
})

it('finds exactly the integers that a number changes, at any position', async () => {
  const near = fc.bigInt(-5n, 5n).map((offset) => 2n ** 53n + offset)
  const digits = fc.oneof(near, fc.bigInt(0n, 10n ** 20n)).map(String)
  const forms = ['#', '-#', '#.5', '0.#', '#e1', '#E-9', '"#"', '"é: #"', '"\\" #"', '"# \\\\"', '{"#":1}']
  const item = fc.record({ digits, form: fc.constantFrom(...forms), padding: fc.nat(17) })
  const isRounded = ({ digits, form }: { digits: string; form: string }) =>
    ['#', '-#'].includes(form) && String(Number(digits)) !== digits
  const property = fc.property(fc.array(item, { maxLength: 4 }), fc.constantFrom('', '\0"99'), (items, prefix) => {
    const texts = items.map(({ digits, form, padding }) => ' '.repeat(padding) + form.replace('#', digits))
    const text = texts.length === 1 ? texts.join() : `[${texts}]`
    JSON.parse(text)
    expect(hasRoundedInteger(Buffer.from(prefix + text), prefix.length)).toBe(items.some(isRounded))
  })
  await fc.assert(property, { seed: 53, numRuns: 2000 })
})
