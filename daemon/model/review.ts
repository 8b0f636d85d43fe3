// After an upgrade that may change what its rules select, a site is paused until an operator has reviewed them.

/** Rules of 0.1.0, `dubboDefaults: false`, or a rule on `version` at a Nacos. */
export type ReviewReason = 'rules' | 'dubbo' | 'version';
