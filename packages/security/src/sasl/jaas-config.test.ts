import { expect, it } from 'vitest'
import { parseJaasConfig } from './jaas-config.ts'

it("parses a login module and its options in all of Java's quoting styles", () => {
  const { loginModule, options } = parseJaasConfig(`
    // for the shop
    org.apache.kafka.common.security.scram.ScramLoginModule required
      username="alice" /* and */ password="a\\"b\\\\;c = \\u" single='it "is"' bare=12 empty="";`)
  expect(loginModule).toBe('org.apache.kafka.common.security.scram.ScramLoginModule')
  expect(Object.fromEntries(options)).toEqual({
    username: 'alice',
    password: 'a"b\\;c = u',
    single: 'it "is"',
    bare: '12',
    empty: '',
  })
})

it.each([
  ['', 'expected the class of a login module first'],
  ['a.B username="x";', 'expected "required" after a.B'],
  ['a.B required username="secret"', 'expected a semicolon at the end'],
  ['a.B required username "secret";', 'expected options of the form name="value"'],
  ['a.B required password="secret;', 'a quote is not closed'],
  ['a.B required; c.D required;', 'one login module'],
])('reports the problem with %j without revealing secrets', (text, problem) => {
  expect(() => parseJaasConfig(text)).toThrow(problem)
  expect(() => parseJaasConfig(text)).not.toThrow('secret')
})
