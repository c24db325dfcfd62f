import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { saslMechanism } from '@ottla/security'
import { expect, it } from 'vitest'
import { saslOptions } from './security.ts'
import type { Logger, Mechanism, SASLOptions } from './types/config.ts'

const world = { clock: new NodeClock(), random: new NodeRandom(), fetch }
const logger = { namespace: () => logger } as unknown as Logger

/** Authenticates, and returns the mechanism's name and the messages that the broker receives. */
async function logIn(sasl: SASLOptions | Mechanism, answer = ''): Promise<string[]> {
  const mechanism = saslMechanism(saslOptions(sasl, logger), world)
  const seen = [mechanism.mechanism]
  const send = async (message: Uint8Array) => {
    seen.push(Buffer.from(message).toString())
    return Buffer.from(answer)
  }
  await mechanism.authenticate({ host: 'h', port: 1, send })
  return seen
}

it("authenticates with KafkaJS's built-in mechanisms", async () => {
  const login = { username: 'ann', password: 'secret' }
  expect(await logIn({ mechanism: 'plain', ...login })).toEqual(['PLAIN', '\0ann\0secret'])
  const token = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: 'abc' }) } as const
  expect(await logIn(token)).toEqual(['OAUTHBEARER', 'n,,\x01auth=Bearer abc\x01\x01'])
  const aws = { authorizationIdentity: 'id', accessKeyId: 'key', secretAccessKey: 'secret' }
  expect(await logIn({ mechanism: 'aws', ...aws })).toEqual(['AWS', 'id\0key\0secret\0'])
  expect(saslOptions({ mechanism: 'scram-sha-256', ...login }, logger)).toMatchObject({ mechanism: 'SCRAM-SHA-256' })
})

it('authenticates with a custom KafkaJS mechanism', async () => {
  const framed = (text: string) => Buffer.concat([Buffer.from([0, 0, 0, text.length]), Buffer.from(text)])
  const answers: unknown[] = []
  const mechanism = (encoded: Buffer): Mechanism => ({
    mechanism: 'simon',
    authenticationProvider: ({ host, port, saslAuthenticate }) => ({
      async authenticate() {
        const response = {
          decode: (raw: Buffer) => raw.subarray(4),
          parse: (data: Buffer) => `${host}:${port} ${data}`,
        }
        answers.push(await saslAuthenticate({ request: { encode: () => encoded }, response }))
      },
    }),
  })
  expect(await logIn(mechanism(framed('Simon says')), 'fine')).toEqual(['SIMON', 'Simon says'])
  expect(answers).toEqual(['h:1 fine'])
  await expect(logIn(mechanism(Buffer.from('Simon says')))).rejects.toThrow(
    'encode() must return a buffer that starts with',
  )
})
