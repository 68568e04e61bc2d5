# What only generated code calls is marked with EditorBrowsable. DocFX hides the state Never by itself.
apiRules:
- exclude:
    hasAttribute:
      uid: System.ComponentModel.EditorBrowsableAttribute
      ctorArguments:
      - System.ComponentModel.EditorBrowsableState.Advanced
# What the compiler writes for every record, and what every type inherits, tell the reader nothing.
- exclude:
    uidRegex: \.(Deconstruct|Equals|GetHashCode|ToString|PrintMembers|EqualityContract|op_Equality|op_Inequality)\b
    hasAttribute:
      uid: System.Runtime.CompilerServices.CompilerGeneratedAttribute
- exclude:
    uidRegex: ^System\.(Object|ValueType|Attribute)\.
    type: Member
