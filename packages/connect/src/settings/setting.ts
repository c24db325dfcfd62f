import type { ConfigKey, ConfigType } from '../config/config-def.ts'

type Details = Partial<Omit<ConfigKey, 'type' | 'default' | 'doc'>>

/** Defines a setting that has a default value. */
export function optional<const Type extends ConfigType, const Default>(
  type: Type,
  value: Default,
  doc: string,
  details: Details = {},
) {
  return { ...required(type, doc, { importance: 'LOW', ...details }), default: value }
}

export function required<const Type extends ConfigType>(type: Type, doc: string, details: Details = {}) {
  return { importance: 'HIGH' as ConfigKey['importance'], ...details, type, doc }
}
