namespace Dike.Analyzers.Tests.Placement;

/// <summary>Where an attribute stands.</summary>
public enum Place
{
    /// <summary>On the machine or stored class, or on its own member.</summary>
    Plain,

    /// <summary>The control: the same code without the attribute.</summary>
    Nowhere,
    OtherPart,
    PartialDefinition,
    PartialImplementation,
    BaseClass,

    /// <summary>On an override, and not on the abstract member.</summary>
    Override,

    /// <summary>On the abstract member, and not on its override.</summary>
    Overridden,

    /// <summary>On an interface's member, and not on its implementation.</summary>
    Interface,

    /// <summary>As <see cref="Overridden"/>, with the base class in a package.</summary>
    OverriddenInPackage,

    /// <summary>In a base class of a project, whose assembly and sources a build gets.</summary>
    Project,

    /// <summary>The same as an editor has it, which sees private members and bodies.</summary>
    ProjectInEditor,

    /// <summary>In a base class of an assembly that was built without Dike's generators and analyzers.</summary>
    ProjectWithoutGenerator,

    /// <summary>In a base class of an assembly with facts.</summary>
    Package,
    ReferenceAssembly,
}
