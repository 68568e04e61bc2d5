# What only generated code calls is marked with EditorBrowsable. DocFX hides the state Never by itself.
apiRules:
- exclude:
    hasAttribute:
      uid: System.ComponentModel.EditorBrowsableAttribute
      ctorArguments:
      - System.ComponentModel.EditorBrowsableState.Advanced
