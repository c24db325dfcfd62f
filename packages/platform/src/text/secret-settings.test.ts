import { expect, test } from 'vitest'
import { isSecretSetting } from './secret-settings.ts'

test.each([
  ['ssl.keystore.key', true],
  ['transforms.outbox.table.field.event.key', false],
])('whether %s is a secret: %s', (name, expected) => expect(isSecretSetting(name)).toBe(expected))
