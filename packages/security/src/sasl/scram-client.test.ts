import { SeededRandom } from '@ottla/platform/simulated'
import { describe, expect, it } from 'vitest'
import { ScramClient, scramMechanism } from './scram-client.ts'
import { clientKeyOf, type ScramName, saltPassword, serverKeyOf, storedKeyOf } from './scram-keys.ts'
import { ScramServer } from './scram-server.ts'

/** Exchanges recorded between Apache Kafka 4.3.1 and another client. The password is alice-secret. */
const recorded = [
  {
    mechanism: 'SCRAM-SHA-256',
    nonce: 'rOprNGfwEbeRWgbNEkqO',
    first: 'n,,n=alice,r=rOprNGfwEbeRWgbNEkqO',
    challenge: 'r=rOprNGfwEbeRWgbNEkqOeqi2o6sqgvj7i7cvnd27zryl7,s=c2FsdC1mb3ItZ29sZGVu,i=4096',
    final: 'c=biws,r=rOprNGfwEbeRWgbNEkqOeqi2o6sqgvj7i7cvnd27zryl7,p=brvXXq3UkqBqKS5ZHJY8OhBcZijU4F62E+4wGh8D8/E=',
    answer: 'v=s1jplZUuDQrmJtbBerfJXYZyqlBlD/DOsgki5l9ArYo=',
  },
  {
    mechanism: 'SCRAM-SHA-512',
    nonce: 'rOprNGfwEbeRWgbNEkqO',
    first: 'n,,n=alice,r=rOprNGfwEbeRWgbNEkqO',
    challenge: 'r=rOprNGfwEbeRWgbNEkqO19gjc0psjnj10sh02zierz4ulh,s=c2FsdC1mb3ItZ29sZGVu,i=4096',
    final:
      'c=biws,r=rOprNGfwEbeRWgbNEkqO19gjc0psjnj10sh02zierz4ulh,p=4hYBBqdyXrmetxdrDLwdN4Xl0J6Dc1Y8HJ5dpDWom9iphizsTtrfCcc8lK2WkEa6rpWYt4UaF+hwwzNL6M05iQ==',
    answer: 'v=cuVIOFzSg53Y3rjo+0TS7PNS5cH7j63c1rGaMk10sGjNkaQiUzQDtRkm2VTeaJhPhi91m7brM1PmLrS4qjmjxw==',
  },
] as const

describe('the client', () => {
  it.each(recorded)('reproduces an exchange recorded with Kafka: $mechanism', async (exchange) => {
    const client = new ScramClient(exchange.mechanism, { username: 'alice' }, exchange.nonce)
    expect(client.first()).toBe(exchange.first)
    const challenge = client.challenge(exchange.challenge)
    expect(client.final(await saltPassword(exchange.mechanism, 'alice-secret', challenge))).toBe(exchange.final)
    client.verify(exchange.answer)
    const forged = exchange.answer.replace(/=(.)/, (_all, letter) => `=${letter === 'a' ? 'b' : 'a'}`)
    for (const wrong of [forged, 'v=', 'e=other-error', '']) {
      expect(() => client.verify(wrong)).toThrow('the broker has not shown that it knows the password')
    }
  })

  it('rejects a challenge with a wrong nonce, or with too few or too many iterations', () => {
    const client = () => new ScramClient('SCRAM-SHA-256', { username: 'alice' }, 'mine')
    expect(() => client().challenge('r=other,s=c2FsdA==,i=4096')).toThrow('belongs to another login')
    expect(() => client().challenge('r=mine,s=c2FsdA==,i=4096')).toThrow('belongs to another login')
    expect(() => client().challenge('r=mine+,s=c2FsdA==,i=1')).toThrow('it asks for 1 iterations')
    expect(() => client().challenge('r=mine+,s=c2FsdA==,i=2000000000')).toThrow('it asks for 2000000000 iterations')
    expect(() => client().challenge('m=new,r=mine+,s=c2FsdA==,i=4096')).toThrow('cannot be read')
  })
})

/** Logs in to a server with one user, and returns the login requests that the server saw. */
async function login(username: string, password: string, known: { username: string; password: string }) {
  const mechanism: ScramName = 'SCRAM-SHA-256'
  const salt = Buffer.from('salt')
  const salted = await saltPassword(mechanism, known.password, { salt, iterations: 4_096 })
  const keys = { storedKey: storedKeyOf(mechanism, clientKeyOf(mechanism, salted)) }
  const credential = { salt, iterations: 4_096, ...keys, serverKey: serverKeyOf(mechanism, salted) }
  const random = new SeededRandom(1)
  const server = new ScramServer(mechanism, 'broker')
  const heard: string[] = []
  await scramMechanism(mechanism, { username, password, isToken: username === 'token' }, random).authenticate({
    host: 'h',
    port: 1,
    async send(message) {
      const text = Buffer.from(message).toString()
      if (heard.length > 0) return Buffer.from(server.final(text))
      const request = server.first(text)
      heard.push(`${request.username} ${request.isToken}`)
      if (request.username !== known.username) throw server.rejection()
      return Buffer.from(server.challenge(credential))
    },
  })
  return heard
}

describe('client and server', () => {
  it.each(['alice', 'a=b,c', 'Zoë 🐘', 'token'])('authenticate the user %s', async (username) => {
    const password = 'pässword, =,'
    expect(await login(username, password, { username, password })).toEqual([`${username} ${username === 'token'}`])
  })

  it('fail for a wrong password or user', async () => {
    const known = { username: 'alice', password: 'right' }
    const rejected = { errorName: 'SASL_AUTHENTICATION_FAILED' }
    await expect(login('alice', 'wrong', known)).rejects.toMatchObject(rejected)
    await expect(login('bob', 'right', known)).rejects.toMatchObject(rejected)
  })
})
