import {
  ConfigError,
  defineTrackingSink,
  type SinkPlugin,
  type SinkTask,
  type TrackingSinkContext,
} from '@ottla/connect'
import { BUILT_IN_VERSION } from '@ottla/connect/parts'
import { findCatalogProblems } from '../catalog/settings.ts'
import { apacheSink, sinkSettings } from './settings.ts'
import { findSinkProblems, resolveConfig, type SinkConfig } from './sink-config.ts'

export function defineIcebergSink(
  start: (config: SinkConfig, context: TrackingSinkContext) => Promise<SinkTask>,
): SinkPlugin {
  return defineTrackingSink({
    name: 'IcebergSink',
    aliases: ['org.apache.iceberg.connect.IcebergSinkConnector'],
    version: BUILT_IN_VERSION,
    settings: sinkSettings,
    parsesJson: true,
    defaults: {
      'safe-v1': {
        'tables.on.gap': { value: 'stop', risk: 'A table goes on without the records that it has missed.' },
      },
    },
    original: apacheSink,
    validate: (settings, { properties }) => ({
      ...findCatalogProblems(properties),
      ...findSinkProblems(resolveConfig(settings, properties), properties),
    }),
    tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
    alterOffsets(_settings, offsets) {
      if (offsets.some(({ offset }) => offset !== null))
        throw new ConfigError(
          'the positions are stored in the tables; to read records again, roll a table back or write to a new one',
        )
      return false
    },
    start(settings, context) {
      const config = resolveConfig(settings, context.properties)
      const problems = Object.values(findSinkProblems(config, context.properties))
      if (problems.length > 0) throw new ConfigError(problems.join('; '))
      return start(config, context)
    },
  })
}

/** The sink that writes topics to Apache Iceberg tables, exactly once. */
export const icebergSink: SinkPlugin = defineIcebergSink(async (config, context) => {
  const [{ IcebergTask }, { openWarehouse }] = await Promise.all([
    import('./iceberg-task.ts'),
    import('../catalog/open-warehouse.ts'),
  ])
  return new IcebergTask(config, context, await openWarehouse(context.properties, context))
})
