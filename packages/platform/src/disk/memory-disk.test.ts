import { describe, expect, it } from 'vitest'
import { describeDisk } from '../testing/disk-suite.ts'
import { MemoryDisk } from './memory-disk.ts'

describeDisk({ describe, it, expect }, 'MemoryDisk', async () => {
  const disk = new MemoryDisk({ now: () => Date.now() })
  await disk.makeDirectory('/data')
  return { disk, directory: '/data', run: (body) => body() }
})
