import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NodeDisk } from '@ottla/platform/node'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { InputFolder } from './input-folder.ts'
import type { FolderSettings } from './settings.ts'

it.runIf(process.platform === 'linux')('keeps a file until its copy on another device is durable', async () => {
  const input = temporaryDirectory(onTestFinished)
  const errors = mkdtempSync('/dev/shm/ottla-errors-')
  onTestFinished(() => rmSync(errors, { recursive: true }))
  const original = join(input, 'orders.csv')
  writeFileSync(original, 'id,total\n1,twelve\n')
  const syncedBeforeRemoval: string[] = []
  const syncDirectory = vi.spyOn(NodeDisk.prototype, 'syncDirectory').mockImplementation(async (path) => {
    if (existsSync(original)) syncedBeforeRemoval.push(path)
  })
  onTestFinished(() => syncDirectory.mockRestore())
  const settings = { 'input.path': input, 'input.file.pattern': '.*', 'error.path': errors }
  const folder = new InputFolder(settings as FolderSettings)
  await folder.reject((await folder.find('orders.csv'))!)
  expect(syncedBeforeRemoval).toContain(errors)
  expect(existsSync(original)).toBe(false)
})
