import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { expect, it } from 'vitest'
import { longTests } from './long-tests.ts'

it('lists only files that exist', () => {
  expect(Object.keys(longTests).filter((file) => !existsSync(join(workspaceFolder(), file)))).toEqual([])
})
