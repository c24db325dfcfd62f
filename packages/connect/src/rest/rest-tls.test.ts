import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineLogger } from '@ottla/platform'
import { TestAuthority, temporaryDirectory } from '@ottla/platform/testing'
import { expect, onTestFinished, test } from 'vitest'
import { defaultPlatform } from '../define/context.ts'
import { tlsSource } from './rest-tls.ts'

test('reloads a renewed certificate, but keeps the valid one if the new one has expired', async () => {
  const folder = temporaryDirectory(onTestFinished)
  const path = join(folder, 'worker.pem')
  const authority = new TestAuthority()
  const logged: string[] = []
  const logger = defineLogger({ isEnabled: () => true, write: (_level, _fields, message) => logged.push(message) })
  const platform = defaultPlatform(logger)
  const source = tlsSource({ 'ssl.keystore.location': path }, platform.disk, platform)
  let version = 0
  const isTaken = async (validForMs: number) => {
    const { certificate, key } = authority.issue({ name: 'worker', notAfter: new Date(Date.now() + validForMs) })
    writeFileSync(path, key + certificate)
    utimesSync(path, ++version, version)
    return (await source.options()).identity?.certificateChain.trim() === certificate.trim()
  }
  expect([await isTaken(3_600_000), await isTaken(-60_000), await isTaken(7_200_000)]).toEqual([true, false, true])
  expect(logged).toEqual(['certificates have changed and cannot be used'])
})
