import {
  ConfigError,
  type ConnectorContext,
  defineSink,
  defineSource,
  type Original,
  type SettingProblems,
  type SettingsOf,
  type SettingsShape,
  type SinkDefinition,
  type SinkPlugin,
  type SourceDefinition,
  type SourcePlugin,
} from '@ottla/connect'

interface Checks<Shape extends SettingsShape> {
  readonly original: Original
  validate?(
    settings: SettingsOf<Shape>,
    context: ConnectorContext,
  ): SettingProblems | undefined | Promise<SettingProblems | undefined>
}

/** This does not follow Ottla's version, because a stored `connector.plugin.version` must still match after an upgrade. */
const version = '0.1.0'

/** Defines a source whose tasks validate their settings. */
export function checkedSource<Shape extends SettingsShape>(
  definition: Omit<SourceDefinition<Shape>, 'version'> & Checks<Shape>,
): SourcePlugin {
  return defineSource({ ...definition, version, start: checkedStart(definition, definition.start) })
}

/** Defines a sink whose tasks validate their settings. It runs `tasks.max` tasks. */
export function checkedSink<Shape extends SettingsShape>(
  definition: Omit<SinkDefinition<Shape>, 'version'> & Checks<Shape>,
): SinkPlugin {
  return defineSink({
    handlesFailures: true,
    takesConnectValues: true,
    tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
    alterOffsets: () => true,
    ...definition,
    version,
    start: checkedStart(definition, definition.start),
  })
}

/** Tasks validate their settings too, because a config stored by a Java worker never passed this `validate`. */
function checkedStart<Shape extends SettingsShape, Context extends ConnectorContext, Task>(
  checks: Checks<Shape>,
  start: (settings: SettingsOf<Shape>, context: Context) => Task | Promise<Task>,
) {
  return async (settings: SettingsOf<Shape>, context: Context) => {
    const found = Object.values((await checks.validate?.(settings, context)) ?? {})
    const problems = found.filter((problem) => problem !== undefined)
    if (problems.length > 0) throw new ConfigError(problems.join('; '))
    return start(settings, context)
  }
}
