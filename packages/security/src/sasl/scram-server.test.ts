import { expect, it } from 'vitest'
import { clientKeyOf, saltPassword, serverKeyOf, storedKeyOf } from './scram-keys.ts'
import { ScramServer } from './scram-server.ts'

const mechanism = 'SCRAM-SHA-256'
const invalid =
  'Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-256'

async function credentialOf(password: string) {
  const challenge = { salt: Buffer.from('salt-for-golden'), iterations: 4_096 }
  const salted = await saltPassword(mechanism, password, challenge)
  const storedKey = storedKeyOf(mechanism, clientKeyOf(mechanism, salted))
  return { ...challenge, storedKey, serverKey: serverKeyOf(mechanism, salted) }
}

/** A login with an authorization id, recorded with Apache Kafka 4.3.1. */
const first = 'n,a=alice,n=alice,r=rOprNGfwEbeRWgbNEkqO'
const nonces = 'rOprNGfwEbeRWgbNEkqOmm7lo3flpp92x8pqe9m9w9uya'
const final = `c=bixhPWFsaWNlLA==,r=${nonces},p=EUXkw7+jy2e3rlPEjVL9tQC2KMUrHMQSf+BPkoEF/gE=`

it('responds as Kafka does', async () => {
  const server = new ScramServer(mechanism, nonces.slice('rOprNGfwEbeRWgbNEkqO'.length))
  expect(server.first(first)).toEqual({ username: 'alice', isToken: false })
  expect(server.challenge(await credentialOf('alice-secret'))).toBe(`r=${nonces},s=c2FsdC1mb3ItZ29sZGVu,i=4096`)
  expect(server.final(final)).toBe('v=bHHIrtsNB6kuPlyWfg3Qf3qVfeNwFw+wVVfRGhCh2n8=')
})

it.each([
  ['nothing', ''],
  ['something else', 'hello'],
  ['a client that could bind to its channel', 'y,,n=alice,r=x'],
  ['a client that binds to its channel', 'p=tls-unique,,n=alice,r=x'],
  ['a name with a bad escape', 'n,,n=a=b,r=x'],
])('rejects %s as the first message', (_title, message) => {
  expect(() => new ScramServer(mechanism, 'y').first(message)).toThrow(invalid)
})

it('rejects an authorization id that differs from the user', () => {
  expect(() => new ScramServer(mechanism, 'y').first('n,a=bob,n=alice,r=x')).toThrow('different from username')
})

it('rejects a missing proof, and proofs for another login or password', async () => {
  const credential = await credentialOf('alice-secret')
  const other = await credentialOf('other')
  const attempts: [string, typeof credential][] = [
    [final.replace(nonces, `x${nonces}`), credential],
    [final.replace('bixhPWFsaWNlLA==', 'biws'), credential],
    [final.replace(/,p=.*/, ''), credential],
    [final.replace(/,p=.*/, ',p=!!!'), credential],
    [final.replace(/,p=.*/, ',p=AAAA'), credential],
    [final, other],
  ]
  for (const [message, known] of attempts) {
    const server = new ScramServer(mechanism, nonces.slice('rOprNGfwEbeRWgbNEkqO'.length))
    server.first(first)
    server.challenge(known)
    expect(() => server.final(message)).toThrow(invalid)
  }
})
