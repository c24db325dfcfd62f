import { type Clock, nextTurn, type Workers } from '@ottla/platform'
import {
  type CleanChunkInput,
  type CleanChunkOutput,
  cleanChunk,
  type IndexChunkInput,
  type IndexChunkOutput,
  indexChunk,
} from './chunk-tasks.ts'

/** Runs compaction tasks. A task owns the buffers in its input until it completes. */
export interface ChunkWork {
  index(input: IndexChunkInput): Promise<IndexChunkOutput>
  clean(input: CleanChunkInput): Promise<CleanChunkOutput>
}

/** Runs the tasks on worker threads. Buffers are transferred there and back, except for the shared offset map. */
export function workOnThreads(workers: Workers): ChunkWork {
  return {
    index: (input) => workers.run('compaction-index-chunk', input, [input.memory]),
    clean: (input) => workers.run('compaction-clean-chunk', input, [input.memory, input.output]),
  }
}

/** Runs the tasks on this thread, yielding to the event loop before each chunk. */
export function workInTurns(clock: Clock): ChunkWork {
  const turn = () => nextTurn(clock)
  return {
    index: async (input) => {
      await turn()
      return indexChunk(input)
    },
    clean: async (input) => {
      await turn()
      return cleanChunk(input)
    },
  }
}
