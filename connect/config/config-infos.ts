/** A setting's definition in the REST API (Java's ConfigKeyInfo). */
export interface SettingDefinition {
  readonly name: string
  /** `STRING`, `INT`, ... */
  readonly type: string
  readonly required: boolean
  readonly default_value: string | null
  readonly importance: string
  readonly documentation: string
  readonly group: string | null
  readonly order_in_group: number
  readonly width: string
  readonly display_name: string
  readonly dependents: readonly string[]
}

/** A setting's value and validation errors (Java's ConfigValueInfo). */
export interface SettingValue {
  readonly name: string
  readonly value: string | null
  readonly recommended_values: readonly string[]
  readonly errors: readonly string[]
  readonly visible: boolean
}

export interface ConfigInfo {
  /** Null for an undefined setting. */
  readonly definition: SettingDefinition | null
  readonly value: SettingValue
}

/** The outcome of a validation (Java's ConfigInfos). */
export interface ConfigInfos {
  /** `connector.class` as submitted. */
  readonly name: string
  readonly error_count: number
  readonly groups: readonly string[]
  readonly configs: readonly ConfigInfo[]
}

/** An entry of `GET /connector-plugins`. */
export interface PluginInfo {
  readonly class: string
  readonly type:
    | 'sink'
    | 'source'
    | 'transformation'
    | 'predicate'
    | 'converter'
    | 'header_converter'
  readonly version: string
}
