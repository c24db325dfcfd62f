import { inspect } from 'node:util'
import { expect, test } from 'vitest'
import { redact } from './redaction.ts'

const secret = 'hun"ter\\2 \'x'

test.each([
  JSON.stringify(secret),
  JSON.stringify(JSON.stringify(secret)),
  inspect(secret),
  encodeURIComponent(secret),
])('hides a secret that is quoted as %s', (quoted) => expect(redact(quoted, [secret])).toMatch(/^\W*\[hidden\]\W*$/))
