import { checkedSink, checkedSource } from '../settings/checked.ts'
import {
  httpSinkOriginal,
  httpSinkProblems,
  httpSinkSettings,
  httpSourceOriginal,
  httpSourceProblems,
  httpSourceSettings,
} from './settings.ts'

/** A sink connector that sends records to an HTTP API in order. */
export const httpSink = checkedSink({
  name: 'io.confluent.connect.http.HttpSinkConnector',
  settings: httpSinkSettings,
  defaults: { 'safe-v1': { 'behavior.on.error': { value: 'fail', risk: 'A rejected record is skipped.' } } },
  original: httpSinkOriginal,
  validate: httpSinkProblems,
  start: async (settings, context) => (await import('./http-sink-task.ts')).HttpSinkTask.start(settings, context),
})

/** A source connector that polls a JSON API over HTTP. */
export const httpSource = checkedSource({
  name: 'io.confluent.connect.http.HttpSourceConnector',
  settings: httpSourceSettings,
  listTopics: (settings) => [settings['topic.name.pattern']],
  original: httpSourceOriginal,
  validate: httpSourceProblems,
  alterOffsets: () => true,
  tasks: ({ 'entity.names': names }, tasksMax) => {
    const count = Math.max(1, Math.min(names.length, tasksMax))
    return Array.from({ length: count }, (_, task) => ({
      'entity.names': names.filter((_name, index) => index % count === task),
    }))
  },
  start: async (settings, context) => (await import('./http-source-task.ts')).startHttpSource(settings, context),
})
